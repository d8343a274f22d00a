<?xml version="1.0" encoding="UTF-8"?>
<!-- deploy/publish-client uploads the finished jars of a release with this project, so that they are not built again.
     Sonatype's plugin empties its staging folder in the first module, and uploads that folder in the last one. Between
     the two, the module "upload" fills it. Neither of these two poms is published. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- The plugin can ask Maven Central whether the coordinates of its project are published. -->
    <groupId>dev.synod</groupId>
    <artifactId>synod-bom</artifactId>
    <version>${revision}</version>
    <packaging>pom</packaging>

    <modules>
        <module>upload.xml</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    </properties>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <version>3.5.0</version>
            </plugin>
            <plugin>
                <groupId>org.sonatype.central</groupId>
                <artifactId>central-publishing-maven-plugin</artifactId>
                <version>0.12.0</version>
                <executions>
                    <execution>
                        <phase>validate</phase>
                        <goals>
                            <goal>publish</goal>
                        </goals>
                    </execution>
                </executions>
                <configuration>
                    <deploymentName>Synod ${revision}</deploymentName>
                    <autoPublish>true</autoPublish>
                    <waitUntil>published</waitUntil>
                    <waitMaxTime>5400</waitMaxTime>
                    <!-- The release has the two checksums that are required. -->
                    <checksums>none</checksums>
                    <forcedDeferredDirectory>${work}/deferred</forcedDeferredDirectory>
                    <forcedOutputDirectory>${work}/output</forcedOutputDirectory>
                    <forcedStagingDirectory>${work}/staging</forcedStagingDirectory>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
