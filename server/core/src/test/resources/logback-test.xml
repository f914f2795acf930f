<!-- For the tests of the modules below tools, whose LogFormat otherwise sets these levels. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%date %level %thread %logger{0} %message%n</pattern></encoder>
  </appender>
  <logger name="dev.rondo" level="INFO"/>
  <logger name="software.amazon" level="OFF"/>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
