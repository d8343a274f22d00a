<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-tests</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-simulation</artifactId>
    <name>Synod simulation</name>
    <description>The world simulator: members over simulated disk, network and clocks, checkers, mutants.</description>

    <properties>
        <tests.classes>concurrent</tests.classes>
    </properties>

    <dependencies>
        <!-- The rules of claims. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-claim</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-paxos</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-state</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-member</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-agent</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-job</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-group</artifactId>
        </dependency>
        <!-- Under test. -->
        <dependency>
            <groupId>dev.synod</groupId>
            <artifactId>synod-storage</artifactId>
        </dependency>
        <!-- Reads the command line. -->
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <!-- Writes reports as JSON. -->
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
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
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- RandomCommands is shared as a source file. With a test jar, "mvn compile" could not build the simulator. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <compileSourceRoots>${project.basedir}/src/test/java,${project.basedir}/../../sidecar/state/src/test/java</compileSourceRoots>
                            <testIncludes>dev/synod/simulation/**/*.java,**/RandomCommands.java</testIncludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <configuration>
                    <!-- The script "run" adds the classes of the modules itself. -->
                    <excludeGroupIds>dev.synod</excludeGroupIds>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
