<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-group</artifactId>
    <name>Synod group</name>
    <description>The rules of groups as a pure state machine: an even spread of shards, with one owner for each.</description>

    <dependencies>
        <!-- The locks of shards. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-claim</artifactId>
        </dependency>
        <!-- The format of the record of a replica. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-bytes</artifactId>
        </dependency>
        <!-- The state in which a member finds a group. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-state</artifactId>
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
    </dependencies>
</project>
