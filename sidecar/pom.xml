<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-sidecar</artifactId>
    <packaging>pom</packaging>
    <name>Synod sidecar</name>
    <description>Everything that runs beside an application, and the tools that operate it.</description>

    <!-- A module may depend only on modules before it in this list. -->
    <modules>
        <module>repository</module>
        <module>bytes</module>
        <module>paxos</module>
        <module>state</module>
        <module>storage</module>
        <module>claim</module>
        <module>job</module>
        <module>group</module>
        <module>member</module>
        <module>agent</module>
        <module>api</module>
        <module>spec</module>
        <module>log</module>
        <module>node</module>
        <module>admin</module>
        <module>cli</module>
        <module>backup</module>
        <module>image/launcher</module>
        <module>image</module>
        <module>image/oci</module>
    </modules>
</project>
