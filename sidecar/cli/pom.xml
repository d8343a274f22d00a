<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-cli</artifactId>
    <name>Synod cli</name>
    <description>synodctl.</description>

    <dependencies>
        <!-- The admin port, backups, errors and output. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-admin</artifactId>
        </dependency>
        <!-- Inspects volumes, and starts a new cluster from one. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-storage</artifactId>
        </dependency>
        <!-- Reads the state in a backup, and has the command for a new era. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-state</artifactId>
        </dependency>
        <!-- Holds locks and leaderships while a command runs. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-client</artifactId>
        </dependency>
        <!-- The stubs of the APIs. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-api</artifactId>
        </dependency>
        <!-- The rules of a CoordinationCluster. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-spec</artifactId>
        </dependency>
        <!-- The planned times of a job, and durations. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-job</artifactId>
        </dependency>
        <!-- The health check of a sidecar. -->
        <dependency>
            <groupId>io.grpc</groupId>
            <artifactId>grpc-services</artifactId>
        </dependency>
        <!-- The program that the local mode starts as processes, and the folder with the rights of their clients. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-node</artifactId>
        </dependency>
        <!-- Commands, options, help, completion. -->
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <!-- Reads cluster files and manifests, and writes -o yaml. -->
        <dependency>
            <groupId>org.snakeyaml</groupId>
            <artifactId>snakeyaml-engine</artifactId>
        </dependency>
        <!-- Writes -o json. -->
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
        </dependency>
        <!-- Nullness annotations, compile time only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <!-- Connections between real processes that tests can interrupt. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-testkit</artifactId>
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
        <!-- Waits for other processes. -->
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
                <includes>
                    <include>**/version.txt</include>
                </includes>
            </resource>
            <resource>
                <!-- Not filtered, because the script of the live page contains ${...}. -->
                <directory>src/main/resources</directory>
                <excludes>
                    <exclude>**/version.txt</exclude>
                </excludes>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- For the launcher synodctl in this folder, which runs the classes in the tree. -->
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
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <!-- The jar refers to all jars that it needs: java -cp lib/synod-cli-VERSION.jar dev.synod.cli.Main -->
                        <manifest>
                            <addClasspath>true</addClasspath>
                            <useUniqueVersions>false</useUniqueVersions>
                            <mainClass>dev.synod.cli.Main</mainClass>
                        </manifest>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
