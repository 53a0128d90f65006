<!-- No rival and no client pays for routine logging. -->
<configuration>
    <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
    </appender>
    <root level="ERROR"><appender-ref ref="errors"/></root>
</configuration>
