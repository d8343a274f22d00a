<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-image</artifactId>
    <name>Synod image</name>
    <description>Gathers the jars of the folder distribution, and trains its AOT caches; see build.</description>

    <properties>
        <!-- Only for this tree: installed, but not part of a release. -->
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <!-- The published programs, with their libraries. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-node</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-cli</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-backup</artifactId>
        </dependency>
        <!-- BoringSSL for the sidecar. The build keeps only the library for its own processor. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-classes</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
            <classifier>linux-x86_64</classifier>
            <scope>runtime</scope>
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
            <scope>runtime</scope>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>netty-tcnative-boringssl-static</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- Starts members for the training. This scope keeps it out of the distribution. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-launcher</artifactId>
            <scope>provided</scope>
        </dependency>
        <!-- The client for the training, which synodctl also contains. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-client</artifactId>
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
                <executions>
                    <execution>
                        <id>lib</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                            <!-- Annotations for compilers, two empty jars, the binary format of Prometheus, 2 MB that no
                                 client requests, and the SOCKS protocol, which gRPC never uses. -->
                            <excludeArtifactIds>animal-sniffer-annotations,annotations,error_prone_annotations,j2objc-annotations,jsr305,jspecify,grpc-context,listenablefuture,prometheus-metrics-exposition-formats,netty-codec-socks</excludeArtifactIds>
                        </configuration>
                    </execution>
                    <execution>
                        <id>class-path</id>
                        <phase>package</phase>
                        <goals>
                            <goal>build-classpath</goal>
                        </goals>
                        <configuration>
                            <outputFile>${project.build.directory}/class-path</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
