<!-- Logs of tests go nowhere. -->
<configuration>
    <root level="OFF"/>
</configuration>
