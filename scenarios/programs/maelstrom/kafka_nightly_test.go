//go:build expensive && nightly && linux

package maelstrom

import "testing"

func TestCorrectKafkaNodesPassManyRuns(t *testing.T) {
	const shortRuns, fullRuns = 300, 3
	for _, lines := range [][]string{singleKafka, sharedKafka} {
		for _, line := range lines {
			expectValid(t, line, shortRuns/len(lines))
		}
	}

	expectValid(t, "kafka:right --node-count 1"+kafkaChallenge, fullRuns)
	expectValid(t, "kafka-shared:lin-kv --node-count 2"+kafkaChallenge, fullRuns)
}
