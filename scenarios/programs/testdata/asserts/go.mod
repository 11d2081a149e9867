module asserts

go 1.27.0

require github.com/antithesishq/antithesis-sdk-go v0.0.0

replace github.com/antithesishq/antithesis-sdk-go => ./sdk
