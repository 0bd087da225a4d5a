<!-- The tests' own JVM: its clients log a line for each reply at DEBUG. Servers in processes of their own get a file of their own. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %-5level [%thread] %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- A stack trace for each connection that a killed server refuses. -->
  <logger name="org.apache.zookeeper.ClientCnxn" level="ERROR"/>
  <root level="WARN"><appender-ref ref="OUT"/></root>
</configuration>
