<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod</artifactId>
        <version>0.12.0-SNAPSHOT</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>

    <artifactId>synod-e2e-image</artifactId>
    <name>Synod e2e image</name>
    <description>Packs the workload as an image, on the layers of the sidecar's; called by tests/pods/image/build alone.</description>

    <properties>
        <!-- There is no jar to install or deploy. -->
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
        <!-- Set by the caller: the image of the sidecar, the classes of the workload, and the file for the result. -->
        <synod.base/>
        <synod.classes/>
        <synod.start/>
        <synod.tar/>
    </properties>

    <build>
        <plugins>
            <plugin>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-maven-plugin</artifactId>
                <configuration>
                    <from>
                        <image>tar://${synod.base}</image>
                    </from>
                    <to>
                        <image>synod.e2e/workload:1</image>
                    </to>
                    <outputPaths>
                        <tar>${synod.tar}</tar>
                    </outputPaths>
                    <extraDirectories>
                        <paths>
                            <path>
                                <from>${synod.classes}</from>
                                <into>/opt/workload</into>
                            </path>
                            <path>
                                <from>${synod.start}</from>
                                <into>/opt</into>
                            </path>
                        </paths>
                    </extraDirectories>
                    <container>
                        <creationTime>EPOCH</creationTime>
                        <filesModificationTime>EPOCH_PLUS_SECOND</filesModificationTime>
                        <user>65532:65532</user>
                        <workingDirectory>/</workingDirectory>
                        <!-- The image of the sidecar already contains the client and its libraries, for synodctl. -->
                        <entrypoint>
                            <argument>/opt/synod/runtime/bin/java</argument>
                            <argument>@/opt/workload.start</argument>
                        </entrypoint>
                    </container>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
