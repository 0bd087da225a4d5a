<!-- What the libraries of the load generator have to say goes to stderr, if it is about trouble. -->
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>zkBench: %msg%n</pattern></encoder>
  </appender>
  <!-- These would log each of the lost connections that some benchmarks provoke and count. -->
  <logger name="org.apache.zookeeper.ClientCnxn" level="ERROR"/>
  <logger name="org.apache.curator" level="OFF"/>
  <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>
