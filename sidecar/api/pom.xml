<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-api</artifactId>
    <name>Synod api</name>
    <description>The published protos of the native API with their stubs, and the internal ones of admin and transport.</description>

    <dependencies>
        <!-- The rules of claims. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-claim</artifactId>
        </dependency>
        <!-- Messages in Java; brings google.rpc's error details. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-protobuf</artifactId>
        </dependency>
        <!-- Stubs. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-stub</artifactId>
        </dependency>
        <!-- The one version of messages, for code that is generated for it. -->
        <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java</artifactId>
        </dependency>
        <!-- Annotations that gRPC and Guava bring in several versions: so that applications get the one used here. -->
        <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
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
        <!-- Finds the files of the repository. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-repository</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Only changed files are generated and compiled again. -->
                        <id>stubs</id>
                        <goals>
                            <goal>generate</goal>
                        </goals>
                    </execution>
                    <execution>
                        <!-- With the comments, from which a test makes docs/use/native-api.md. Apart from the stubs:
                             whoever writes descriptors generates everything each time. -->
                        <id>descriptors</id>
                        <phase>process-test-resources</phase>
                        <goals>
                            <goal>generate</goal>
                        </goals>
                        <configuration>
                            <javaEnabled>false</javaEnabled>
                            <plugins combine.self="override"/>
                            <registerAsCompilationRoot>false</registerAsCompilationRoot>
                            <outputDirectory>${project.build.directory}/descriptors</outputDirectory>
                            <outputDescriptorFile>${project.build.directory}/descriptors.binpb</outputDescriptorFile>
                            <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- All of it is generated, so findings of static checks could not be fixed here. -->
                        <id>default-compile</id>
                        <configuration>
                            <failOnWarning>false</failOnWarning>
                            <compilerArgs combine.self="override">
                                <arg>-Xlint:none</arg>
                            </compilerArgs>
                            <annotationProcessorPaths combine.self="override"/>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Compiles the messages against the library of their generator. Against a newer library, javac adds bridge
                 methods that the older one rejects with a VerifyError. A published pom has no sources beside it, so
                 applications and the other modules still get the current library. -->
            <id>oldest-protobuf</id>
            <activation>
                <file>
                    <exists>${basedir}/src/main/protobuf</exists>
                </file>
            </activation>
            <properties>
                <version.protobuf>${version.protobuf.generator}</version.protobuf>
            </properties>
        </profile>
    </profiles>
</project>
