<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- This has no parent, so that projects that import it do not get the versions of all our libraries. -->
    <groupId>dev.synod</groupId>
    <artifactId>synod-bom</artifactId>
    <version>0.12.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Synod BOM</name>
    <description>The versions of the Synod libraries for applications. Import it in dependencyManagement.</description>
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
    <scm>
        <connection>scm:git:https://synod.dev/synod.git</connection>
        <url>https://synod.dev/synod.git</url>
    </scm>

    <properties>
        <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    </properties>

    <dependencyManagement>
        <dependencies>
            <!-- Libraries that applications use directly. -->
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-shedlock</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-junit</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-testkit</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-api</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-crds</artifactId>
                <version>${project.version}</version>
            </dependency>
            <!-- Dependencies of those libraries. -->
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-node</artifactId>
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
                <artifactId>synod-storage</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-state</artifactId>
                <version>${project.version}</version>
            </dependency>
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
                <artifactId>synod-spec</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.synod</groupId>
                <artifactId>synod-log</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <!-- As in the parent of the other modules. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <!-- There are no sources here, but "mvn spotless:apply" stops at a module that does not know it. -->
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>
</project>
