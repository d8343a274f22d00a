<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
    </parent>

    <artifactId>synod-tests</artifactId>
    <packaging>pom</packaging>
    <name>Synod tests</name>
    <description>The tools that test Synod as a whole. Nothing that ships depends on them.</description>

    <modules>
        <module>simulation</module>
        <module>rules</module>
        <module>harness</module>
        <module>faults</module>
        <module>floods</module>
        <module>pods</module>
    </modules>

    <properties>
        <!-- Only for this tree: installed, but not part of a release. -->
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <executions>
                        <execution>
                            <!-- For the scripts "run", which run the classes in the tree. -->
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
        </pluginManagement>
    </build>

    <profiles>
        <profile>
            <!-- -Pjudges: the test suites of ZooKeeper's clients, with their large dependencies; see zookeeper/run. -->
            <id>judges</id>
            <modules>
                <module>zookeeper</module>
            </modules>
        </profile>
    </profiles>
</project>
