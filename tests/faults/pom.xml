<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-tests</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-faults</artifactId>
    <name>Synod under faults</name>
    <description>Real members and agents under kills, pauses and network cuts; see run.</description>

    <dependencies>
        <!-- The applications, and the checks of their history. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-harness</artifactId>
        </dependency>
        <!-- Starts members and agents. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-launcher</artifactId>
        </dependency>
        <!-- The proxy that breaks connections. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-testkit</artifactId>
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
        <!-- The local mode, whose processes some tests kill and pause. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-cli</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
            </plugin>
        </plugins>
    </build>
</project>
