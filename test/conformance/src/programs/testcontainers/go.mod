module start

go 1.27.0

require github.com/testcontainers/testcontainers-go/modules/kafka v0.45.0
