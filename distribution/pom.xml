<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.apogeemq</groupId>
        <artifactId>apogeemq-parent</artifactId>
        <version>0.9.0</version>
    </parent>

    <artifactId>apogeemq-distribution</artifactId>
    <name>ApogeeMQ distribution</name>
    <description>All modules together: the distribution, and the programs that start the console</description>

    <properties>
        <test.jar.skip>false</test.jar.skip>
        <assembled>programs</assembled>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-server</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-admin</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-console</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-bench</artifactId>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-s3</artifactId>
            <version>${project.version}</version>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-common</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-remoting</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-server</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-admin</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-console</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The commit that the programs print with their version. The file stays empty without Git's data. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>commit</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <executable>sh</executable>
                            <arguments>
                                <argument>-c</argument>
                                <argument>git --git-dir=../.git rev-parse -q --verify HEAD 2>/dev/null | cut -c1-8</argument>
                            </arguments>
                            <outputFile>${project.build.directory}/commit.txt</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-assembly-plugin</artifactId>
                <executions>
                    <execution>
                        <id>trim-ratis</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>single</goal>
                        </goals>
                        <configuration>
                            <finalName>ratis-thirdparty-misc</finalName>
                            <attach>false</attach>
                            <descriptors>
                                <descriptor>src/main/assembly/ratis-thirdparty.xml</descriptor>
                            </descriptors>
                        </configuration>
                    </execution>
                    <execution>
                        <id>archive</id>
                        <phase>package</phase>
                        <goals>
                            <goal>single</goal>
                        </goals>
                        <configuration>
                            <finalName>apogeemq-${project.version}</finalName>
                            <appendAssemblyId>false</appendAssemblyId>
                            <attach>false</attach>
                            <tarLongFileMode>posix</tarLongFileMode>
                            <!-- The zip takes the jars as they are, which costs little time. -->
                            <recompressZippedFiles>false</recompressZippedFiles>
                            <descriptors>
                                <descriptor>src/main/assembly/${assembled}.xml</descriptor>
                            </descriptors>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- What the distribution has beside the programs. bin/quickstart builds without it. -->
            <id>archive</id>
            <activation>
                <property>
                    <name>!programsOnly</name>
                </property>
            </activation>
            <properties>
                <assembled>archive</assembled>
            </properties>
            <dependencies>
                <!-- The distribution has their jars in its Maven repository; these only have Maven build them first. -->
                <dependency>
                    <groupId>io.apogeemq</groupId>
                    <artifactId>apogeemq-client-shaded</artifactId>
                    <version>${project.version}</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions>
                        <exclusion>
                            <groupId>*</groupId>
                            <artifactId>*</artifactId>
                        </exclusion>
                    </exclusions>
                </dependency>
                <dependency>
                    <groupId>io.apogeemq</groupId>
                    <artifactId>apogeemq-testkit</artifactId>
                    <version>${project.version}</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions>
                        <exclusion>
                            <groupId>*</groupId>
                            <artifactId>*</artifactId>
                        </exclusion>
                    </exclusions>
                </dependency>
            </dependencies>
            <build>
                <plugins>
                    <plugin>
                        <!-- A Maven repository with what applications depend on. Both jars include our other modules. -->
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>repository</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>run</goal>
                                </goals>
                                <configuration>
                                    <target>
                                        <property name="ours" location="${project.build.directory}/repository/io/apogeemq"/>
                                        <property name="client" location="${ours}/apogeemq-client-shaded/${project.version}/apogeemq-client-shaded-${project.version}"/>
                                        <property name="testkit" location="${ours}/apogeemq-testkit/${project.version}/apogeemq-testkit-${project.version}"/>
                                        <delete dir="${ours}"/>
                                        <copy file="../pom.xml" tofile="${ours}/apogeemq-parent/${project.version}/apogeemq-parent-${project.version}.pom"/>
                                        <copy file="../client/shaded/pom.xml" tofile="${client}.pom"/>
                                        <copy file="../client/shaded/target/apogeemq-client-shaded-${project.version}.jar" tofile="${client}.jar"/>
                                        <copy file="testkit/pom.xml" tofile="${testkit}.pom"/>
                                        <copy file="testkit/target/apogeemq-testkit-${project.version}.jar" tofile="${testkit}.jar"/>
                                        <!-- A time without a zone gives the same bytes everywhere. -->
                                        <zip destfile="${client}-sources.jar" filesonly="true" modificationtime="2026-01-01T00:00:00">
                                            <fileset dir="../client/src/main/java"/>
                                            <fileset dir="../common/src/main/java"/>
                                            <fileset dir="../remoting/src/main/java"/>
                                        </zip>
                                        <!-- The algorithm that Maven and Gradle ask for by default. -->
                                        <checksum algorithm="SHA-1" fileext=".sha1">
                                            <fileset dir="${ours}"/>
                                        </checksum>
                                    </target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <!-- The distribution's notices and SBOM. A library with a licence that is not listed fails the build. -->
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>license-maven-plugin</artifactId>
                        <version>2.7.0</version>
                        <configuration>
                            <force>true</force>
                            <outputDirectory>${project.build.directory}/notices</outputDirectory>
                            <includedScopes>compile,runtime</includedScopes>
                            <excludedGroups>io\.apogeemq</excludedGroups>
                            <failOnMissing>true</failOnMissing>
                            <failOnBlacklist>true</failOnBlacklist>
                            <includedLicenses>Apache-2.0|MIT|MIT-0|0BSD|BSD-2-Clause|BSD-3-Clause|CC0-1.0|EPL-2.0|LGPL-2.1-only</includedLicenses>
                            <!-- An SPDX id, then the names that poms have for it. -->
                            <licenseMerges>
                                <licenseMerge>Apache-2.0|Apache License, Version 2.0|The Apache Software License, Version 2.0|Apache 2|Apache 2.0|The Apache License, Version 2.0</licenseMerge>
                                <licenseMerge>MIT|MIT License|MIT license|The MIT License</licenseMerge>
                                <licenseMerge>BSD-2-Clause|BSD 2-Clause License</licenseMerge>
                                <licenseMerge>CC0-1.0|Public Domain, per Creative Commons CC0</licenseMerge>
                            </licenseMerges>
                        </configuration>
                        <executions>
                            <execution>
                                <id>notices</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>add-third-party</goal>
                                </goals>
                                <configuration>
                                    <fileTemplate>${project.basedir}/src/main/notices/THIRD-PARTY.ftl</fileTemplate>
                                </configuration>
                            </execution>
                            <execution>
                                <id>sbom</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>add-third-party</goal>
                                </goals>
                                <configuration>
                                    <fileTemplate>${project.basedir}/src/main/notices/sbom.ftl</fileTemplate>
                                    <thirdPartyFilename>sbom.cdx.json</thirdPartyFilename>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
