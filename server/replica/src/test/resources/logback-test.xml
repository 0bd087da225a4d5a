<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>      %level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- Thousands of simulated servers would say the same. -->
  <root level="${lockstep.simulator.level:-OFF}"><appender-ref ref="OUT"/></root>
</configuration>
