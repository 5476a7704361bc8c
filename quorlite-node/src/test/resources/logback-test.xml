<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} [%thread] %msg%n</pattern></encoder>
  </appender>
  <!-- At Logback's default level, the S3 client logs every byte that it sends. -->
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
