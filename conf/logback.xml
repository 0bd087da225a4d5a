<!-- The server's log: the console. zkServer.sh start redirects it to <log dir>/zookeeper-<user>-server-<host>.out, and keeps the
     one of the run before as .out.1. For a log that rolls by itself, uncomment the second appender and name it below. -->
<configuration>
  <property name="line" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20}: %msg%n%ex"/>

  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><charset>UTF-8</charset><pattern>${line}</pattern></encoder>
  </appender>

  <!--
  <appender name="ROLLINGFILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${zookeeper.log.dir:-.}/${zookeeper.log.file:-zookeeper.log}</file>
    <encoder><charset>UTF-8</charset><pattern>${line}</pattern></encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <maxIndex>10</maxIndex>
      <fileNamePattern>${zookeeper.log.dir:-.}/${zookeeper.log.file:-zookeeper.log}.%i</fileNamePattern>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>10MB</maxFileSize>
    </triggeringPolicy>
  </appender>
  -->

  <!-- audit.enable=true: a file of its own, made when there is something to write. -->
  <appender name="AUDIT" class="ch.qos.logback.classic.sift.SiftingAppender">
    <discriminator><key>auditLog</key><defaultValue>zookeeper_audit.log</defaultValue></discriminator>
    <sift>
      <appender name="AUDITFILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
        <file>${zookeeper.log.dir:-.}/${auditLog}</file>
        <encoder><charset>UTF-8</charset><pattern>%d{ISO8601} %p %c{1}: %m%n</pattern></encoder>
        <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
          <maxIndex>10</maxIndex>
          <fileNamePattern>${zookeeper.log.dir:-.}/${auditLog}.%i</fileNamePattern>
        </rollingPolicy>
        <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
          <maxFileSize>10MB</maxFileSize>
        </triggeringPolicy>
      </appender>
    </sift>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" additivity="false" level="INFO">
    <appender-ref ref="AUDIT"/>
  </logger>

  <!-- The RDMA library logs every object that it creates. -->
  <logger name="com.ibm.disni" level="WARN"/>

  <root level="${lockstep.log.level:-INFO}">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
