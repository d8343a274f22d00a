<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.3.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-simulation</artifactId>
    <name>Synod simulation</name>
    <description>The world simulator: members over simulated disk, network and clocks, checkers, mutants.</description>

    <properties>
        <!-- For this tree alone: installed, but no part of a release. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <tests.classes>concurrent</tests.classes>
    </properties>

    <dependencies>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-paxos</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-state</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-member</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-agent</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-storage</artifactId>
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
        <!-- Which room may see which. -->
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
        </dependency>
        <!-- Silences the logger that ArchUnit brings. -->
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
        </dependency>
    </dependencies>
</project>
