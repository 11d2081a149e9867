module github.com/antithesishq/antithesis-sdk-go

go 1.27.0
