<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- ClientsIT builds this. Without our parent, each starter gets the libraries that its users get. -->
    <groupId>io.apogeemq.spring</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
    <packaging>pom</packaging>

    <modules>
        <module>starter22</module>
        <module>starter23</module>
        <module>stream</module>
        <module>v5</module>
    </modules>

    <properties>
        <boot.version>3.2.9</boot.version>
        <application.package>${project.artifactId}</application.package>
        <maven.compiler.release>17</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-dependencies</artifactId>
                <version>${boot.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <repositories>
        <repository>
            <!-- Apache's poms name it, and Maven would ask it about gRPC's ranges of versions. -->
            <id>apache.snapshots</id>
            <url>https://repository.apache.org/snapshots</url>
            <releases>
                <enabled>false</enabled>
            </releases>
            <snapshots>
                <enabled>false</enabled>
            </snapshots>
        </repository>
    </repositories>

    <build>
        <defaultGoal>compiler:compile dependency:build-classpath</defaultGoal>
        <sourceDirectory>../java</sourceDirectory>
        <plugins>
            <plugin>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.14.1</version>
                <configuration>
                    <includes>
                        <include>**/spring/*.java</include>
                        <include>**/${application.package}/*.java</include>
                    </includes>
                    <proc>none</proc>
                    <compilerArgs>
                        <arg>-Xlint:all,-classfile,-path</arg>
                        <arg>-Werror</arg>
                    </compilerArgs>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.8.1</version>
                <configuration>
                    <outputFile>${project.build.directory}/classpath.txt</outputFile>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
