<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} [%thread] %msg%n</pattern></encoder>
  </appender>
  <!-- they tell of failures that tests make -->
  <logger name="com.zaxxer.hikari" level="ERROR"/>
  <logger name="org.flywaydb" level="OFF"/>
  <logger name="org.hibernate.orm.jdbc.error" level="OFF"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
