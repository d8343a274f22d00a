<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.synod</groupId>
        <artifactId>synod-sidecar</artifactId>
        <version>0.12.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>synod-oci</artifactId>
    <name>Synod oci</name>
    <description>Packs a program with its runtime as an image, from scratch; called by sidecar/image/build and operator/image/build alone.</description>

    <properties>
        <!-- There is no jar to install or deploy. -->
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
        <!-- Set by the caller: the program, and the folder with its files, one folder for each layer. Ports and volumes are options of Jib. -->
        <synod.program/>
        <synod.title/>
        <synod.layers/>
        <synod.tar/>
        <synod.commit/>
        <synod.home>/opt/synod</synod.home>
    </properties>

    <build>
        <plugins>
            <plugin>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-maven-plugin</artifactId>
                <configuration>
                    <from>
                        <image>scratch</image>
                        <platforms>
                            <platform>
                                <architecture>${synod.architecture}</architecture>
                                <os>linux</os>
                            </platform>
                        </platforms>
                    </from>
                    <to>
                        <image>synod/${synod.program}:${project.version}</image>
                    </to>
                    <outputPaths>
                        <tar>${synod.tar}</tar>
                        <digest>${synod.tar}.digest</digest>
                        <imageId>${synod.tar}.id</imageId>
                        <imageJson>${synod.tar}.json</imageJson>
                    </outputPaths>
                    <extraDirectories>
                        <!-- Layers that change rarely come first. -->
                        <paths>
                            <path>
                                <from>${synod.layers}/base</from>
                                <into>/</into>
                            </path>
                            <path>
                                <from>${synod.layers}/runtime</from>
                                <into>${synod.home}</into>
                            </path>
                            <path>
                                <from>${synod.layers}/libraries</from>
                                <into>${synod.home}</into>
                            </path>
                            <path>
                                <from>${synod.layers}/synod</from>
                                <into>/</into>
                            </path>
                            <path>
                                <from>${synod.layers}/aot</from>
                                <into>/</into>
                            </path>
                        </paths>
                        <permissions>
                            <permission>
                                <file>${synod.home}/runtime/bin/*</file>
                                <mode>755</mode>
                            </permission>
                            <permission>
                                <file>${synod.home}/lib/ld.so</file>
                                <mode>755</mode>
                            </permission>
                            <permission>
                                <file>${synod.home}/bin/*</file>
                                <mode>755</mode>
                            </permission>
                            <permission>
                                <file>/usr/bin/*</file>
                                <mode>755</mode>
                            </permission>
                            <permission>
                                <!-- A volume is mounted here. Without one, the user of the image can still write. -->
                                <file>/var/lib/synod</file>
                                <mode>777</mode>
                            </permission>
                            <permission>
                                <!-- For the local mode. -->
                                <file>/tmp</file>
                                <mode>777</mode>
                            </permission>
                        </permissions>
                    </extraDirectories>
                    <container>
                        <!-- The digest depends only on the content of the image, and not on the time of the build. -->
                        <creationTime>EPOCH</creationTime>
                        <filesModificationTime>EPOCH_PLUS_SECOND</filesModificationTime>
                        <user>65532:65532</user>
                        <workingDirectory>/</workingDirectory>
                        <environment>
                            <PATH>/usr/bin</PATH>
                            <LANG>C.UTF-8</LANG>
                            <MALLOC_ARENA_MAX>2</MALLOC_ARENA_MAX>
                        </environment>
                        <entrypoint>
                            <argument>${synod.home}/runtime/bin/java</argument>
                            <argument>@${synod.home}/lib/${synod.program}.start</argument>
                        </entrypoint>
                        <labels>
                            <org.opencontainers.image.title>${synod.title}</org.opencontainers.image.title>
                            <org.opencontainers.image.description>${project.parent.parent.description}</org.opencontainers.image.description>
                            <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
                            <org.opencontainers.image.revision>${synod.commit}</org.opencontainers.image.revision>
                            <org.opencontainers.image.vendor>Synod</org.opencontainers.image.vendor>
                            <org.opencontainers.image.licenses>Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND LGPL-2.1-or-later AND GPL-3.0-or-later WITH GCC-exception-3.1 AND MPL-2.0 AND Zlib</org.opencontainers.image.licenses>
                        </labels>
                    </container>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
