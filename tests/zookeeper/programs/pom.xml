<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- Without a parent: these programs share nothing with Synod but ZooKeeper's protocol. -->
    <groupId>dev.synod</groupId>
    <artifactId>synod-judges-programs</artifactId>
    <version>0.12.0-SNAPSHOT</version>
    <name>Programs that need ZooKeeper</name>
    <description>The class paths of run: one profile for each program, because each has its own version of ZooKeeper's client.</description>

    <profiles>
        <profile>
            <id>kafka</id>
            <dependencies>
                <!-- The last line of Kafka that can use ZooKeeper. -->
                <dependency>
                    <groupId>org.apache.kafka</groupId>
                    <artifactId>kafka_2.13</artifactId>
                    <version>3.9.1</version>
                </dependency>
                <!-- Kafka's distribution has it too: the broker does not start without it. -->
                <dependency>
                    <groupId>org.slf4j</groupId>
                    <artifactId>slf4j-reload4j</artifactId>
                    <version>1.7.36</version>
                </dependency>
            </dependencies>
        </profile>
        <profile>
            <id>curator</id>
            <dependencies>
                <dependency>
                    <groupId>org.apache.curator</groupId>
                    <artifactId>curator-recipes</artifactId>
                    <version>5.9.0</version>
                </dependency>
                <!-- Curator brings an older one. -->
                <dependency>
                    <groupId>org.apache.zookeeper</groupId>
                    <artifactId>zookeeper</artifactId>
                    <version>3.9.5</version>
                    <exclusions>
                        <exclusion>
                            <groupId>ch.qos.logback</groupId>
                            <artifactId>*</artifactId>
                        </exclusion>
                    </exclusions>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
