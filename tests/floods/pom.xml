<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-tests</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-floods</artifactId>
    <name>Synod under floods</name>
    <description>Floods real members and agents with requests; see run.</description>

    <dependencies>
        <!-- Starts members and agents. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-launcher</artifactId>
        </dependency>
        <!-- The libraries of the distribution, so that simulated agents use BoringSSL too. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-image</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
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
