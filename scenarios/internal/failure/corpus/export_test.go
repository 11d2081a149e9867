package corpus

var ConcludePlainly = (*Review).concludePlainly
