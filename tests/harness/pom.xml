<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-tests</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-harness</artifactId>
    <name>Synod harness</name>
    <description>An application that records the history of its calls, and the checks of such histories.</description>

    <dependencies>
        <!-- The application calls Synod with it. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-client</artifactId>
        </dependency>
        <!-- ZooKeeper's own client. Without Netty, which it needs only for TLS. -->
        <dependency>
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- Writes the history as lines of JSON. -->
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
        </dependency>
        <!-- The checkers for histories, which the simulation uses too. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-simulation</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- Test engine. -->
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Assertions. -->
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
        </dependency>
        <!-- Runs a cluster as processes. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-cli</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
