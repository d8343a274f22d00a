<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-operator</artifactId>
    <name>Synod operator</name>
    <description>From a CoordinationCluster to running members.</description>

    <properties>
        <tests.classes>concurrent</tests.classes>
        <!-- Where operator/image/build wants the jars. -->
        <synod.operator.lib>${project.build.directory}/lib</synod.operator.lib>
    </properties>

    <dependencies>
        <!-- What is asked for. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-crds</artifactId>
        </dependency>
        <!-- Kubernetes' API: watches, queues, retries; HTTP by the JDK's own client. -->
        <dependency>
            <groupId>io.javaoperatorsdk</groupId>
            <artifactId>operator-framework-core</artifactId>
        </dependency>
        <dependency>
            <groupId>io.fabric8</groupId>
            <artifactId>kubernetes-httpclient-jdk</artifactId>
        </dependency>
        <!-- Metrics, as the sidecar's. -->
        <dependency>
            <groupId>io.javaoperatorsdk</groupId>
            <artifactId>micrometer-support</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <dependency>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-exposition-textformats</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- Logs, as the sidecar's. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-log</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- Members' administration. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-api</artifactId>
        </dependency>
        <!-- The rules of a CoordinationCluster. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-spec</artifactId>
        </dependency>
        <!-- HTTP/2 and TLS to members; the one Netty of the process. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-netty</artifactId>
        </dependency>
        <!-- Certificates. -->
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcpkix-jdk18on</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- What the CRD's rules allow and refuse, as cases. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-crds</artifactId>
            <version>${project.version}</version>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <!-- Real members to look after. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-node</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- A mock API server for conflicts, refusals, lost responses and interrupted watches. -->
        <dependency>
            <groupId>io.fabric8</groupId>
            <artifactId>kubernetes-server-mock</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Test engine. -->
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- The rules for the dependencies of packages. -->
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
        </dependency>
        <!-- ArchUnit and fabric8 log. -->
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Assertions. -->
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
        </dependency>
        <!-- Waiting for what members do. -->
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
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
            <resource>
                <!-- The version. -->
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>lib</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${synod.operator.lib}</outputDirectory>
                            <!-- Annotations, which compilers alone read; two empty jars. -->
                            <excludeArtifactIds>animal-sniffer-annotations,annotations,error_prone_annotations,j2objc-annotations,jsr305,jspecify,grpc-context,listenablefuture</excludeArtifactIds>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <!-- The jar names all that it needs beside it: java -cp lib/synod-operator-VERSION.jar dev.synod.operator.Main -->
                        <manifest>
                            <addClasspath>true</addClasspath>
                            <useUniqueVersions>false</useUniqueVersions>
                            <mainClass>dev.synod.operator.Main</mainClass>
                        </manifest>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
