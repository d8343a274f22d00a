<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-node</artifactId>
    <name>Synod node</name>
    <description>The process: event loop, write-ahead log thread, transport, services, probes, main; voter, observer and agent.</description>

    <properties>
        <!-- The tests mostly wait, so two JVMs share the classes. No test may use a fixed port. -->
        <forkCount>2</forkCount>
    </properties>

    <dependencies>
        <!-- What decides. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-member</artifactId>
        </dependency>
        <!-- What decides in an agent. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-agent</artifactId>
        </dependency>
        <!-- The rules of jobs. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-job</artifactId>
        </dependency>
        <!-- The rules of groups. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-group</artifactId>
        </dependency>
        <!-- The volume. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-storage</artifactId>
        </dependency>
        <!-- Stubs of what it serves and speaks. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-api</artifactId>
        </dependency>
        <!-- The rules of a CoordinationCluster. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-spec</artifactId>
        </dependency>
        <!-- HTTP/2 for the native API; the one Netty of the process. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-netty</artifactId>
        </dependency>
        <!-- Faster sockets on Linux. sidecar/image/build adds their native library to the runtime. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-classes-epoll</artifactId>
        </dependency>
        <!-- Faster TLS, with BoringSSL. sidecar/image/build adds its native library to the runtime. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-classes</artifactId>
            <scope>runtime</scope>
            <optional>true</optional>
        </dependency>
        <!-- Key and trust managers whose certificates can be changed while connections stand. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-util</artifactId>
        </dependency>
        <!-- Health and reflection. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-services</artifactId>
        </dependency>
        <!-- Metrics. -->
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <!-- Metrics as text, without the larger form as protobuf. -->
        <dependency>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-exposition-textformats</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- Logs; the backend is our own. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-log</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- JSON of the HTTP API; health and reflection bring it, and its Gson, anyway. -->
        <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java-util</artifactId>
        </dependency>
        <!-- Checks JSON before it is converted. -->
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- The native library of these sockets. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
            <classifier>linux-x86_64</classifier>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
            <classifier>linux-aarch_64</classifier>
            <scope>test</scope>
        </dependency>
        <!-- The native library of TLS, without those for other systems, on which it depends. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
            <classifier>linux-x86_64</classifier>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>netty-tcnative-boringssl-static</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
            <classifier>linux-aarch_64</classifier>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>netty-tcnative-boringssl-static</artifactId>
                </exclusion>
            </exclusions>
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
        <!-- ZooKeeper's own client, which its protocol is tested with. Without Netty, which it needs for TLS only. -->
        <dependency>
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- Two libraries that its server does not start without. -->
        <dependency>
            <groupId>io.dropwizard.metrics</groupId>
            <artifactId>metrics-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.xerial.snappy</groupId>
            <artifactId>snappy-java</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Locks on ZooKeeper, as its users take them. -->
        <dependency>
            <groupId>org.apache.curator</groupId>
            <artifactId>curator-recipes</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Waiting for a condition without sleeping. -->
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Finds the files of the repository. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-repository</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Makes the certificates of tests. -->
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcpkix-jdk18on</artifactId>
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
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <!-- The jar names all that it needs beside it: java -cp lib/synod-node-VERSION.jar dev.synod.node.Main -->
                        <manifest>
                            <addClasspath>true</addClasspath>
                            <useUniqueVersions>false</useUniqueVersions>
                            <mainClass>dev.synod.node.Main</mainClass>
                        </manifest>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
