<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-bench</artifactId>
    <name>Synod bench</name>
    <description>Measures Synod beside etcd and ZooKeeper, in one run on one machine; see run.</description>

    <properties>
        <!-- Only for this tree: installed, but not part of a release. -->
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <!-- Runs members of the folder distribution. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-launcher</artifactId>
        </dependency>
        <!-- Simulates thousands of agents. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-floods</artifactId>
            <version>${project.version}</version>
        </dependency>
        <!-- The client that applications use. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-client</artifactId>
        </dependency>
        <!-- Reads the command line. -->
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <!-- bench/micro measures how fast its clusters start. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-testkit</artifactId>
            <version>${project.version}</version>
        </dependency>
        <!-- Sends the messages of etcd over gRPC. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-protobuf-lite</artifactId>
            <exclusions>
                <exclusion>
                    <!-- The same classes as in protobuf-java, without reflection. -->
                    <groupId>com.google.protobuf</groupId>
                    <artifactId>protobuf-javalite</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- The servers and the client of ZooKeeper, without Netty, which is needed only for TLS. -->
        <dependency>
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- Two libraries that the servers need, and that are part of its distribution. -->
        <dependency>
            <groupId>io.dropwizard.metrics</groupId>
            <artifactId>metrics-core</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.xerial.snappy</groupId>
            <artifactId>snappy-java</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- The usual library for locks with ZooKeeper. -->
        <dependency>
            <groupId>org.apache.curator</groupId>
            <artifactId>curator-recipes</artifactId>
        </dependency>
        <!-- Draws flame graphs. -->
        <dependency>
            <groupId>tools.profiler</groupId>
            <artifactId>jfr-converter</artifactId>
        </dependency>
        <!-- Exact percentiles. -->
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <!-- Runs the benchmarks of single steps; see micro. -->
        <dependency>
            <groupId>org.openjdk.jmh</groupId>
            <artifactId>jmh-core</artifactId>
        </dependency>
        <!-- Generates their classes. -->
        <dependency>
            <groupId>org.openjdk.jmh</groupId>
            <artifactId>jmh-generator-annprocess</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- Writes and reads the results as JSON. -->
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- A test moves data from a real ZooKeeper with synodctl. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-cli</artifactId>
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
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- For bench/run, which runs the classes in the tree. -->
                        <id>class-path</id>
                        <phase>compile</phase>
                        <goals>
                            <goal>build-classpath</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputFile>${project.build.directory}/class-path</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
