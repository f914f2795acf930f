server:
  address: 127.0.0.1
  port: 8080
spring:
  data.redis:
    # every node is a sentinel; any of these names the node that this application uses
    sentinel:
      master: mymaster
      nodes: 127.0.0.1:27001,127.0.0.1:27002,127.0.0.1:27003
    connect-timeout: 1s
    # longer than a busy node needs; then RondoTemplate retries the command
    timeout: 1s
    repositories.enabled: false
  session:
    timeout: 30m
    # not "error" or "forward", so that the error page and its files work while Rondo is down
    servlet.filter-dispatcher-types: request,async
social:
  # the application leaves a node that gives no reply for so long
  silence-limit: 1500ms
  # BCrypt takes twice as long with each more
  password-rounds: 10
