<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>dev.synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.12.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Synod</name>
    <description>Locks, leader election and small shared state on Kubernetes, as a sidecar on localhost.</description>
    <!-- The manual, in the domain of the groupId and the API group. Change it if it is published elsewhere. -->
    <url>https://docs.synod.dev/</url>
    <inceptionYear>2026</inceptionYear>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
            <distribution>repo</distribution>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>The Synod developers</name>
            <url>https://synod.dev</url>
        </developer>
    </developers>
    <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
        <connection>scm:git:https://synod.dev/synod.git</connection>
        <url>https://synod.dev/synod.git</url>
    </scm>

    <modules>
        <module>sidecar</module>
        <module>clients</module>
        <module>crds</module>
        <module>operator</module>
        <module>charts</module>
        <module>deploy/bom</module>
        <module>tests</module>
        <module>bench</module>
    </modules>

    <properties>
        <!-- Tags of tests that need a Kubernetes API server, or nodes: tiers of their own (./test), never the plain build. -->
        <excludedGroups>apiserver,cluster</excludedGroups>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- One fixed instant in every archive: the same sources give the same bytes. -->
        <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
        <java.release>25</java.release>
        <!-- How the tests of a module run: same_thread, or concurrent if they share nothing and mostly wait. A class can
             differ from its module with @Execution. -->
        <tests.mode>same_thread</tests.mode>
        <!-- Whether the classes of a module run at the same time; its single tests still run one after the other. For modules
             whose tests share nothing but need much processor time. -->
        <tests.classes>${tests.mode}</tests.classes>

        <!-- Dependencies. All versions of the build are set here and nowhere else. -->
        <!-- Nullness annotations that NullAway reads; nothing of it is needed at run time. -->
        <version.jspecify>1.0.1</version.jspecify>
        <!-- Test engine. -->
        <version.junit>6.1.3</version.junit>
        <!-- Assertions whose failure messages show both sides. -->
        <version.assertj>3.27.7</version.assertj>
        <!-- Waits for a condition instead of for a time. -->
        <version.awaitility>4.4.1</version.awaitility>
        <!-- Checks the dependencies between packages in tests. -->
        <version.archunit>1.5.1</version.archunit>
        <!-- The logging API of the sidecar and its libraries. ArchUnit gets the backend that discards all lines. -->
        <version.slf4j>2.0.20</version.slf4j>
        <!-- gRPC depends on two variants of Guava; this selects one. -->
        <version.guava>33.8.0-android</version.guava>
        <!-- Metrics in the form that Prometheus reads. -->
        <version.micrometer>1.18.1</version.micrometer>
        <!-- The Prometheus client that this version of Micrometer is built for. -->
        <version.prometheus>1.10.0</version.prometheus>
        <!-- RPC on HTTP/2 and Netty: client and server of every API, transport between members. -->
        <version.grpc>1.86.0</version.grpc>
        <!-- Protobuf; grpc-java alone would bring version 3.25, whose support ends. -->
        <version.protobuf>4.37.1</version.protobuf>
        <!-- Its code generator. Generated code refuses an older library, and applications choose the library: this is the
             version that grpc-java still brings. -->
        <version.protobuf.generator>3.25.9</version.protobuf.generator>
        <!-- Sockets, HTTP and TLS; its BOM also chooses netty-tcnative, and replaces the older Netty of grpc-netty. -->
        <version.netty>4.2.22.Final</version.netty>
        <!-- Annotations that gRPC, Guava and Gson bring in three versions; nothing of it is needed at run time. -->
        <version.errorprone.annotations>2.54.0</version.errorprone.annotations>

        <!-- Commands, options, help and completion of synodctl; one jar without dependencies. -->
        <version.picocli>4.7.7</version.picocli>
        <!-- Reads YAML with line numbers and writes it; YAML 1.2, builds no objects but plain ones.
             The operator gets it too, so this is the major version that fabric8 is built for. -->
        <version.snakeyaml>2.10</version.snakeyaml>
        <!-- Writes JSON; gRPC brings it anyway. -->
        <version.gson>2.15.0</version.gson>

        <!-- S3 and the identities of pods, only for synod-backup. -->
        <version.awssdk>2.61.10</version.awssdk>

        <!-- Kubernetes' types and its client, for the operator. The operator's framework is built for version 7, and has
             no release for 8. All modules of fabric8 have one version, which the enforcer checks. CI cannot get the
             generator of CRDs in version 7.9.1. -->
        <version.fabric8>7.9.0</version.fabric8>
        <!-- Watches, queues and retries of the operator. -->
        <version.josdk>5.5.0</version.josdk>
        <!-- JSON and YAML of Kubernetes' types. fabric8 7 needs version 2, and brings one with known vulnerabilities. -->
        <version.jackson>2.23.1</version.jackson>
        <!-- Evaluates the rules of the CRD in its tests, as the API server does; the newest whose parts are all published. -->
        <version.cel>0.15.0</version.cel>

        <!-- Makes X.509 certificates, which the JDK can only read; the operator's authority. -->
        <version.bouncycastle>1.87</version.bouncycastle>

        <!-- Locks for scheduled jobs, which clients/shedlock provides; the newest of which CI can get shedlock-spring. -->
        <version.shedlock>7.12.0</version.shedlock>
        <!-- The tests that ShedLock has for its providers; the last version that is published. -->
        <version.shedlock.tests>6.6.1</version.shedlock.tests>
        <!-- The starter is compiled against this Spring Boot, and the versions that it chooses. -->
        <version.spring.boot>4.2.1</version.spring.boot>
        <version.spring>7.1.1</version.spring>
        <version.spring.integration>7.2.1</version.spring.integration>
        <!-- Further BOMs under which the Java libraries are tested. -->
        <version.quarkus>4.0.2.1</version.quarkus>
        <version.micronaut>5.2.11</version.micronaut>

        <!-- The systems and tools of the benchmark. The version of etcd is in bench/{etcd,load}/go.mod. -->
        <!-- The version that members imitate. Version 3.10 sends other events after setWatches, which OracleTest shows. -->
        <version.zookeeper>3.9.5</version.zookeeper>
        <version.curator>5.9.0</version.curator>
        <version.hdrhistogram>2.2.2</version.hdrhistogram>
        <version.jmh>1.37</version.jmh>
        <!-- Draws the flame graph of bench/profile; one jar without dependencies. -->
        <version.jfr.converter>4.5</version.jfr.converter>
        <!-- The same versions that the distribution of ZooKeeper brings. -->
        <version.zookeeper.metrics>4.1.12.1</version.zookeeper.metrics>
        <version.zookeeper.snappy>1.1.10.5</version.zookeeper.snappy>

        <!-- Static gates. -->
        <!-- Bug patterns, as a javac plugin. -->
        <version.errorprone>2.54.0</version.errorprone>
        <!-- No NullPointerException in dev.synod, checked at compile time. -->
        <version.nullaway>0.14.4</version.nullaway>
        <!-- Runs the formatter. -->
        <version.plugin.spotless>3.12.0</version.plugin.spotless>
        <!-- The formatter. -->
        <version.eclipse.formatter>4.40</version.eclipse.formatter>

        <!-- Build plugins. -->
        <!-- Refuses two versions of one library, and an unsuitable Maven. -->
        <version.plugin.enforcer>3.8.0</version.plugin.enforcer>
        <!-- Protos to Java. -->
        <version.plugin.protobuf>5.1.14</version.plugin.protobuf>
        <!-- Standard life cycle, pinned so that every machine runs the same build. -->
        <version.plugin.clean>3.5.0</version.plugin.clean>
        <version.plugin.resources>3.5.0</version.plugin.resources>
        <version.plugin.compiler>3.16.0</version.plugin.compiler>
        <version.plugin.surefire>3.7.0</version.plugin.surefire>
        <version.plugin.jar>3.5.1</version.plugin.jar>
        <!-- Tells the launchers in the tree which jars a program needs. -->
        <version.plugin.dependency>3.11.0</version.plugin.dependency>
        <!-- Images without a daemon or a registry. -->
        <version.plugin.jib>3.5.4</version.plugin.jib>
        <version.plugin.install>3.2.0</version.plugin.install>
        <version.plugin.deploy>3.2.0</version.plugin.deploy>
        <!-- A module that is no part of a release sets the first; sources and Javadoc follow. -->
        <maven.deploy.skip>false</maven.deploy.skip>
        <maven.source.skip>${maven.deploy.skip}</maven.source.skip>
        <maven.javadoc.skip>${maven.deploy.skip}</maven.javadoc.skip>
        <!-- What a release has beside the jars (-Prelease): sources, documentation, the list of components. -->
        <version.plugin.source>3.5.0</version.plugin.source>
        <version.plugin.javadoc>3.12.0</version.plugin.javadoc>
        <version.plugin.cyclonedx>2.9.3</version.plugin.cyclonedx>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-bytes</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-paxos</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-state</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-storage</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-member</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-agent</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-repository</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-claim</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-job</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-group</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-simulation</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-harness</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-api</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-spec</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-log</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-node</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-testkit</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-admin</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-cli</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-backup</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-launcher</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-image</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-crds</artifactId>
                <version>${project.version}</version>
            </dependency>
            <!-- Without the SDK's default HTTP clients; that of the JDK takes their place. -->
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>s3</artifactId>
                <version>${version.awssdk}</version>
                <exclusions>
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>apache5-client</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>netty-nio-client</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>sts</artifactId>
                <version>${version.awssdk}</version>
                <exclusions>
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>apache5-client</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>netty-nio-client</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>url-connection-client</artifactId>
                <version>${version.awssdk}</version>
            </dependency>
            <dependency>
                <groupId>io.fabric8</groupId>
                <artifactId>kubernetes-client-bom</artifactId>
                <version>${version.fabric8}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>io.javaoperatorsdk</groupId>
                <artifactId>operator-framework-core</artifactId>
                <version>${version.josdk}</version>
                <exclusions>
                    <exclusion>
                        <!-- HTTP by Vert.x, on an older Netty than ours; the JDK's own client takes its place. -->
                        <groupId>io.fabric8</groupId>
                        <artifactId>kubernetes-httpclient-vertx</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>io.javaoperatorsdk</groupId>
                <artifactId>micrometer-support</artifactId>
                <version>${version.josdk}</version>
            </dependency>
            <dependency>
                <groupId>com.fasterxml.jackson</groupId>
                <artifactId>jackson-bom</artifactId>
                <version>${version.jackson}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.bouncycastle</groupId>
                <artifactId>bcpkix-jdk18on</artifactId>
                <version>${version.bouncycastle}</version>
            </dependency>
            <dependency>
                <groupId>dev.cel</groupId>
                <artifactId>cel</artifactId>
                <version>${version.cel}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>io.grpc</groupId>
                <artifactId>grpc-bom</artifactId>
                <version>${version.grpc}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-bom</artifactId>
                <version>${version.netty}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>com.google.protobuf</groupId>
                <artifactId>protobuf-java</artifactId>
                <version>${version.protobuf}</version>
            </dependency>
            <dependency>
                <groupId>com.google.protobuf</groupId>
                <artifactId>protobuf-java-util</artifactId>
                <version>${version.protobuf}</version>
            </dependency>
            <dependency>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_annotations</artifactId>
                <version>${version.errorprone.annotations}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${version.picocli}</version>
            </dependency>
            <dependency>
                <groupId>org.snakeyaml</groupId>
                <artifactId>snakeyaml-engine</artifactId>
                <version>${version.snakeyaml}</version>
            </dependency>
            <dependency>
                <groupId>com.google.code.gson</groupId>
                <artifactId>gson</artifactId>
                <version>${version.gson}</version>
            </dependency>
            <dependency>
                <groupId>com.google.guava</groupId>
                <artifactId>guava</artifactId>
                <version>${version.guava}</version>
            </dependency>
            <dependency>
                <groupId>io.prometheus</groupId>
                <artifactId>prometheus-metrics-exposition-textformats</artifactId>
                <version>${version.prometheus}</version>
            </dependency>
            <dependency>
                <groupId>io.micrometer</groupId>
                <artifactId>micrometer-core</artifactId>
                <version>${version.micrometer}</version>
            </dependency>
            <dependency>
                <groupId>io.micrometer</groupId>
                <artifactId>micrometer-registry-prometheus</artifactId>
                <version>${version.micrometer}</version>
                <exclusions>
                    <exclusion>
                        <!-- Metrics as protobuf, with a protobuf of its own: 2 MB that are not used. -->
                        <groupId>io.prometheus</groupId>
                        <artifactId>prometheus-metrics-exposition-formats</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>org.apache.zookeeper</groupId>
                <artifactId>zookeeper</artifactId>
                <version>${version.zookeeper}</version>
            </dependency>
            <dependency>
                <groupId>io.dropwizard.metrics</groupId>
                <artifactId>metrics-core</artifactId>
                <version>${version.zookeeper.metrics}</version>
            </dependency>
            <dependency>
                <groupId>org.xerial.snappy</groupId>
                <artifactId>snappy-java</artifactId>
                <version>${version.zookeeper.snappy}</version>
            </dependency>
            <dependency>
                <groupId>org.apache.curator</groupId>
                <artifactId>curator-recipes</artifactId>
                <version>${version.curator}</version>
            </dependency>
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${version.hdrhistogram}</version>
            </dependency>
            <dependency>
                <groupId>tools.profiler</groupId>
                <artifactId>jfr-converter</artifactId>
                <version>${version.jfr.converter}</version>
            </dependency>
            <dependency>
                <groupId>org.openjdk.jmh</groupId>
                <artifactId>jmh-core</artifactId>
                <version>${version.jmh}</version>
            </dependency>
            <dependency>
                <groupId>org.openjdk.jmh</groupId>
                <artifactId>jmh-generator-annprocess</artifactId>
                <version>${version.jmh}</version>
            </dependency>
            <dependency>
                <groupId>org.jspecify</groupId>
                <artifactId>jspecify</artifactId>
                <version>${version.jspecify}</version>
                <scope>provided</scope>
            </dependency>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${version.junit}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.assertj</groupId>
                <artifactId>assertj-core</artifactId>
                <version>${version.assertj}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.awaitility</groupId>
                <artifactId>awaitility</artifactId>
                <version>${version.awaitility}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit</artifactId>
                <version>${version.archunit}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${version.slf4j}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-nop</artifactId>
                <version>${version.slf4j}</version>
                <scope>test</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>${version.plugin.clean}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>${version.plugin.resources}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>${version.plugin.compiler}</version>
                    <configuration>
                        <release>${java.release}</release>
                        <parameters>true</parameters>
                        <showWarnings>true</showWarnings>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>io.github.ascopes</groupId>
                    <artifactId>protobuf-maven-plugin</artifactId>
                    <version>${version.plugin.protobuf}</version>
                    <configuration>
                        <protoc>${version.protobuf.generator}</protoc>
                        <plugins>
                            <plugin kind="binary-maven">
                                <groupId>io.grpc</groupId>
                                <artifactId>protoc-gen-grpc-java</artifactId>
                                <version>${version.grpc}</version>
                                <options>@generated=omit</options>
                            </plugin>
                        </plugins>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>${version.plugin.surefire}</version>
                    <configuration>
                        <!-- As in a member, whose memory some tests measure. Most tests end before the second compiler
                             would pay: without it, they need a third less processor time. The file for perf data is
                             written while all threads are stopped, so a busy disk would pause members and clients. -->
                        <argLine>-Xmx2g -XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:TieredStopAtLevel=1 -XX:-UsePerfData</argLine>
                        <environmentVariables>
                            <!-- Some tests expect the error messages of the C library in English. -->
                            <LANGUAGE>C</LANGUAGE>
                        </environmentVariables>
                        <!-- Each JVM that a test starts would print them, and they could override its options. -->
                        <excludedEnvironmentVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS</excludedEnvironmentVariables>
                        <trimStackTrace>false</trimStackTrace>
                        <properties>
                            <!-- More threads than processors, because such tests wait. -->
                            <configurationParameters>
                                junit.jupiter.execution.parallel.enabled=true
                                junit.jupiter.execution.parallel.mode.default=${tests.mode}
                                junit.jupiter.execution.parallel.mode.classes.default=${tests.classes}
                                junit.jupiter.execution.parallel.config.strategy=fixed
                                junit.jupiter.execution.parallel.config.fixed.parallelism=4
                                junit.jupiter.execution.parallel.config.executor-service=WORKER_THREAD_POOL
                            </configurationParameters>
                        </properties>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>${version.plugin.jar}</version>
                    <configuration>
                        <skipIfEmpty>true</skipIfEmpty>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>${version.plugin.dependency}</version>
                </plugin>
                <plugin>
                    <groupId>com.google.cloud.tools</groupId>
                    <artifactId>jib-maven-plugin</artifactId>
                    <version>${version.plugin.jib}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>${version.plugin.install}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>${version.plugin.deploy}</version>
                </plugin>
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>${version.plugin.spotless}</version>
                    <configuration>
                        <lineEndings>UNIX</lineEndings>
                        <java>
                            <importOrder>
                                <!-- Static imports first, then all others in one block. -->
                                <order>\#,</order>
                            </importOrder>
                            <eclipse>
                                <version>${version.eclipse.formatter}</version>
                                <file>${maven.multiModuleProjectDirectory}/.mvn/java-format.properties</file>
                            </eclipse>
                            <forbidWildcardImports/>
                            <trimTrailingWhitespace/>
                            <endWithNewline/>
                            <toggleOffOn/>
                        </java>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>

        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>${version.plugin.enforcer}</version>
                <executions>
                    <execution>
                        <id>ground</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.10.0,)</version>
                                    <message>The build needs Maven 3.10 or later. Install it with: sudo .mvn/install-maven</message>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[${java.release},)</version>
                                    <message>Maven must run on a JDK ${java.release} or later: set JAVA_HOME to its folder.</message>
                                </requireJavaVersion>
                                <dependencyConvergence/>
                                <bannedDependencies>
                                    <excludes>
                                        <exclude>io.fabric8:*</exclude>
                                    </excludes>
                                    <includes>
                                        <include>io.fabric8:*:${version.fabric8}</include>
                                    </includes>
                                    <message>Everything of fabric8 is of one version: mixed ones link, and fail when they run.</message>
                                </bannedDependencies>
                                <banDuplicatePomDependencyVersions/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- -Prelease: sources and Javadoc beside each jar that is deployed, and no tests: ./test runs them on the same
                 commit. deploy/release uses it. -->
            <id>release</id>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <skipTests>true</skipTests>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>${version.plugin.source}</version>
                        <executions>
                            <execution>
                                <id>sources</id>
                                <goals>
                                    <goal>jar-no-fork</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>${version.plugin.javadoc}</version>
                        <executions>
                            <execution>
                                <id>javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                        <configuration>
                            <release>${java.release}</release>
                            <!-- Generated stubs have comments from protos, which are no HTML. site/build checks
                                 the references in the comments of the clients. -->
                            <doclint>none</doclint>
                            <quiet>true</quiet>
                            <!-- Links to others' pages would need the network. -->
                            <detectJavaApiLink>false</detectJavaApiLink>
                            <!-- A process for each module, too short for C2. -->
                            <additionalJOptions>
                                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
                            </additionalJOptions>
                        </configuration>
                    </plugin>
                    <plugin>
                        <groupId>org.cyclonedx</groupId>
                        <artifactId>cyclonedx-maven-plugin</artifactId>
                        <version>${version.plugin.cyclonedx}</version>
                        <configuration>
                            <outputFormat>json</outputFormat>
                            <outputName>sbom</outputName>
                            <includeTestScope>false</includeTestScope>
                            <skipAttach>true</skipAttach>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Error Prone, NullAway, all javac lints as errors, and the format. On unless -Dfast is given.
                 .mvn/jvm.config lets Error Prone read the tree of javac. It also turns off the JVM's second compiler, because
                 that costs a build more processor time than it saves. -->
            <id>gates</id>
            <activation>
                <property>
                    <name>!fast</name>
                </property>
            </activation>
            <properties>
                <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <!-- Only with this API does javac use the option "procloader" below. -->
                            <forceLegacyJavacApi>true</forceLegacyJavacApi>
                            <compilerArgs>
                                <!-- processing: the plugins below claim no annotation, and nothing else should; path: Maven sets it. -->
                                <arg>-Xlint:all,-processing,-path</arg>
                                <arg>-Xmaxwarns</arg>
                                <arg>1000</arg>
                                <arg>-XDcompilePolicy=simple</arg>
                                <!-- Loads Error Prone once for all modules. Only ./test provides this class; without it, javac
                                     ignores the option. -->
                                <arg>-XDprocloader=SharedPluginLoader</arg>
                                <arg>--should-stop=ifError=FLOW</arg>
                                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                                <!-- Off: ordinals index arrays here; && binds before || for every reader; identity is the fast path of
                                     comparisons; frames are byte arrays, in records too; a chain of callbacks is done when its last one
                                     is, and nobody holds its future. -->
                                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.synod -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:HandleTestAssertionLibraries=true -Xep:RemoveUnusedImports:WARN -Xep:UnnecessaryBoxedVariable:WARN -Xep:WildcardImport:WARN -Xep:EnumOrdinal:OFF -Xep:OperatorPrecedence:OFF -Xep:ReferenceEquality:OFF -Xep:ArrayRecordComponent:OFF -Xep:FutureReturnValueIgnored:OFF</arg>
                            </compilerArgs>
                            <annotationProcessorPaths>
                                <path>
                                    <groupId>com.google.errorprone</groupId>
                                    <artifactId>error_prone_core</artifactId>
                                    <version>${version.errorprone}</version>
                                </path>
                                <path>
                                    <groupId>com.uber.nullaway</groupId>
                                    <artifactId>nullaway</artifactId>
                                    <version>${version.nullaway}</version>
                                </path>
                            </annotationProcessorPaths>
                        </configuration>
                    </plugin>
                    <plugin>
                        <groupId>com.diffplug.spotless</groupId>
                        <artifactId>spotless-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>format</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- -Dwarnings: lists every warning of a module; as errors, the first hides the others. -->
            <id>warnings</id>
            <activation>
                <property>
                    <name>warnings</name>
                </property>
            </activation>
            <properties>
                <maven.compiler.failOnWarning>false</maven.compiler.failOnWarning>
            </properties>
            <build>
                <directory>${project.basedir}/target/warnings</directory>
            </build>
        </profile>
        <profile>
            <!-- -Dfast: no gates. This and -Dwarnings build into folders of their own, so that a full build never
                 finds classes that it treats as its own without checking them. -->
            <id>fast</id>
            <activation>
                <property>
                    <name>fast</name>
                </property>
            </activation>
            <properties>
                <enforcer.skip>true</enforcer.skip>
            </properties>
            <build>
                <directory>${project.basedir}/target/fast</directory>
            </build>
        </profile>
    </profiles>
</project>
