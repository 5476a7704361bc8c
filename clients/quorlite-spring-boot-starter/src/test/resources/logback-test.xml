<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} [%thread] %msg%n</pattern></encoder>
  </appender>
  <!-- it reports each call to a member that a test has stopped; our own lines tell the same story once -->
  <logger name="io.quorlite.sofajraft" level="OFF"/>
  <logger name="simulation" level="INFO"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
