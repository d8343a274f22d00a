<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-crds</artifactId>
    <name>Synod crds</name>
    <description>The API types of CoordinationCluster, and the CRD generated from them.</description>

    <properties>
        <!-- The operator's build asks for the jar of these tests even where it leaves tests out (-Prelease). -->
        <maven.test.skip>false</maven.test.skip>
    </properties>

    <dependencies>
        <!-- Kubernetes' own types, the base of custom resources, and annotations for schemas. -->
        <dependency>
            <groupId>io.fabric8</groupId>
            <artifactId>kubernetes-client-api</artifactId>
        </dependency>
        <dependency>
            <groupId>io.fabric8</groupId>
            <artifactId>generator-annotations</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- Makes the CRD of the types. -->
        <dependency>
            <groupId>io.fabric8</groupId>
            <artifactId>crd-generator-api-v2</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Runs the CRD's rules. -->
        <dependency>
            <groupId>dev.cel</groupId>
            <artifactId>cel</artifactId>
            <scope>test</scope>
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
        <!-- Waiting for a condition. -->
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Discards the log messages of the CRD generator. -->
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Finds the files of the repository. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-repository</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <!-- Where tools of fabric8 look for it. -->
            <resource>
                <directory>${project.basedir}</directory>
                <includes>
                    <include>*-v1.yml</include>
                </includes>
                <targetPath>META-INF/fabric8</targetPath>
            </resource>
        </resources>
        <plugins>
            <!-- Other modules' tests go through the same cases. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
